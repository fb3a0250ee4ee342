/**
 * A cluster that is tortured from a seed: {@code ./scoutfs sim --seed N --mounts M --ops K}.
 *
 * <p>Whole mounts with the real engine work on simulated disks and a simulated network in virtual time
 * ({@link org.scoutfs.mount.Cluster}). A {@link org.scoutfs.sim.Plan} is drawn from the seed before anything runs: what
 * each mount changes, and what happens to hosts, networks, clocks and disks ({@link org.scoutfs.sim.Fault}).
 * {@link org.scoutfs.sim.Run} carries it out with {@link org.scoutfs.sim.Programs} on all hosts, and compares all
 * mounts with a {@link org.scoutfs.sim.Tree} in memory.
 *
 * <p><b>Rounds.</b> Names belong to groups, and in each round each group belongs to one mount, another one each time.
 * So mounts take directories, inodes and pages from each other all the time, and still it is known what each call has
 * to answer. Beside that every mount looks at everything, without knowing what it must find.
 *
 * <p><b>Crashes.</b> A mount that dies may lose its last changes, but only from some point on:
 * {@link org.scoutfs.sim.Uncertain} finds that point, or there is none and the volume is wrong. What others have seen
 * and what was synced has to be there.
 *
 * <p><b>Errors.</b> While devices of a host fail or are full, its calls may say so. {@link org.scoutfs.sim.HalfDone}
 * finds out what such a call has done.
 *
 * <p><b>Watched all the time</b> ({@link org.scoutfs.sim.Watch}): one leader in each term, no two mounts with locks
 * that exclude each other. After each crash and in the end {@code scoutfs check} finds nothing. When faults are over,
 * everybody gets on.
 *
 * <p><b>Failures</b> ({@code --failures}) are a mode of their own: a {@link org.scoutfs.sim.FailurePlan} has one
 * {@link org.scoutfs.sim.Episode} after the other, and {@link org.scoutfs.sim.Rules} says which host may be fenced and
 * how long the healthy ones may wait.
 *
 * <p><b>File locks</b> ({@code --locks}) can be added to each mode: {@link org.scoutfs.sim.LockPrograms} take them, and
 * {@link org.scoutfs.sim.LockModel} judges the answers.
 *
 * <p>Nothing here needs a test library: it is started from the classes of the tests.
 */
@NullMarked
package org.scoutfs.sim;

import org.jspecify.annotations.NullMarked;
