/**
 * Lets users, who have neither root nor the store's credentials, ask questions of the agent on their host. The
 * questions travel through the mailbox of the mount (spec/interfaces/ioctl-semantics.md#mailbox), which tells the agent
 * who asks. A command uses {@link org.scoutfs.archive.ask.AgentQuestions}; the agent runs an
 * {@link org.scoutfs.archive.ask.AnswerService} with one {@link org.scoutfs.archive.ask.Answerer} for each kind of
 * question.
 *
 * <p>A question changes nothing, and may be asked twice. Its bytes come from a user, and must not be trusted.
 */
@NullMarked
package org.scoutfs.archive.ask;

import org.jspecify.annotations.NullMarked;
