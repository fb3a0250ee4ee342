/**
 * {@code scoutfs metrics}: the numbers of all mounts of this host for Prometheus. One process reads what the daemons
 * show in {@code /run/scoutfs}; the daemons serve nobody.
 *
 * <p>{@link org.scoutfs.app.metrics.Metric} is the list of what there is, {@link org.scoutfs.app.metrics.MountMetrics}
 * knows where each number comes from, {@link org.scoutfs.app.metrics.MetricText} how it is written.
 * {@link org.scoutfs.common.mounts.MountReader} asks the daemons.
 */
@NullMarked
package org.scoutfs.app.metrics;

import org.jspecify.annotations.NullMarked;
