/**
 * The archive's access to a mounted volume, which addresses files by inode number.
 * {@link org.scoutfs.archive.volume.MountedVolume} uses the ioctls of spec/interfaces/ioctls.md, and the batch calls
 * that only this program's daemon has. {@link org.scoutfs.archive.volume.EmbeddedVolume} is a mount within this
 * process. Both send their calls for many files through {@code BatchedVolume}, so a simulation runs the orders that a
 * real daemon runs.
 *
 * <h2>Questions of users</h2>
 *
 * <p>Users, who have neither root nor the store's credentials, can ask questions of the agent on their host. The
 * questions travel through the mailbox of the mount (spec/interfaces/ioctl-semantics.md#mailbox), which tells the agent
 * who asks. A command uses {@link org.scoutfs.archive.volume.AgentQuestions}; the agent runs an
 * {@link org.scoutfs.archive.volume.AnswerService} with one {@link org.scoutfs.archive.volume.Answerer} for each kind
 * of question.
 *
 * <p>A question changes nothing, and may be asked twice. Its bytes come from a user, and must not be trusted.
 *
 * <h2>Shortage of space</h2>
 *
 * <p>Mounts and agents tell each other about a shortage of space on the data device (docs/dev/archive-store.md#space)
 * through marks of the root directory, which {@code SpaceMarks} reads and writes. {@code Pressure} holds what was last
 * read, for the threads that archive, release and stage. It also collects how much room this agent's own staging needs.
 */
@NullMarked
package org.scoutfs.archive.volume;

import org.jspecify.annotations.NullMarked;
