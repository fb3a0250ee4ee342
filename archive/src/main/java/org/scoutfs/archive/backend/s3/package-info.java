/**
 * Keeps objects in S3 buckets: see {@link org.scoutfs.archive.backend.s3.S3Storage}. This is the only package that uses
 * Amazon's library, which only some commands have on their class path. {@link org.scoutfs.archive.backend.s3.S3Options}
 * is part of the command model and {@link org.scoutfs.archive.backend.s3.S3Kind} of the registry, so both must load
 * without it.
 *
 * <ul>
 *   <li>Nothing outside of the store's prefix is read, written, listed or removed: {@code S3Bucket} makes all keys.
 *   <li>{@code RetriedRequests} sends each request, and decides whether to retry it; the library never retries.
 *   <li>A request fails when no byte has moved for a minute, in either direction: see {@code WriteTimeout}.
 *   <li>Each upload in progress has memory for one part, 8 MiB for objects up to 78 GiB, and up to 525 MiB for those of
 *       5 TiB.
 *   <li>An unfinished upload stays if the server or this process has failed, and the next writer of the same object
 *       resumes it.
 *   <li>All classes are thread-safe, except {@code S3Upload}.
 * </ul>
 *
 * <pre>
 * call              requests
 * put, small create PUT with a checksum
 * create            list uploads; list parts, or begin; PUT for each part; finish; HEAD
 * get, read         GET
 * orderRestore      HEAD, POST; none while the order is not due
 * info              HEAD; for contents, GET of one byte unless their class is known to be readable
 * forEach           list, for each 1000 objects; info of the first contents of each class
 * delete            one for each 1000 objects
 * whyDeleteFreesNothing
 *                   GET of the bucket's versioning; without that right, list and HEAD
 * recoveryAdvice    GET of the bucket's versioning
 * durabilityWarning list
 * tryLock           GET; if free, PUT with a condition, and one or two more, which must be refused
 * a held lock       PUT every 45 s; a GET before each where conditions are ignored
 * </pre>
 */
@NullMarked
package org.scoutfs.archive.backend.s3;

import org.jspecify.annotations.NullMarked;
