/**
 * Request files, by which users behind NFS, Samba or SFTP run the commands of users (docs/requests.md).
 *
 * <p>Root runs {@link org.scoutfs.app.requestfiles.RequestFolder}, which only lists the folder and starts a
 * {@link org.scoutfs.app.requestfiles.RequestProcess} for each request. All else happens in that process, as the owner:
 * {@link org.scoutfs.app.requestfiles.RequestFile} checks and reads the request,
 * {@link org.scoutfs.app.requestfiles.RequestLines} makes command lines of it, and their output goes into the
 * {@link org.scoutfs.app.requestfiles.AnswerFile}.
 */
@NullMarked
package org.scoutfs.app.requestfiles;

import org.jspecify.annotations.NullMarked;
