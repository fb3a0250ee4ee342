/**
 * {@code scoutfs fenced}: answers the fence requests of all mounts on this host by running the administrator's script
 * (spec/cluster/fencing.md#fence-agents, spec/interfaces/fencing.md).
 *
 * <p>{@link org.scoutfs.app.fenced.FencedService} loops on one thread: {@link org.scoutfs.app.fenced.RequestScan} finds
 * what is asked, {@link org.scoutfs.app.fenced.FencedConfig} makes it so, one request after another, and the answer is
 * written into the request's directory. Directories may vanish at any moment, which ends only the business with that
 * request. A mount whose daemon hangs keeps nobody else waiting.
 *
 * <p>{@link org.scoutfs.app.fenced.FenceTrial} is {@code --test}. {@link org.scoutfs.app.fenced.SetupCheck} is the part
 * of it that runs no script, which the agent also does at its start.
 *
 * <p>{@link org.scoutfs.app.fenced.ModuleScripts} refuses a script that knows only the kernel module, whenever the
 * configuration is read and before each request.
 */
@NullMarked
package org.scoutfs.app.fenced;

import org.jspecify.annotations.NullMarked;
