/**
 * Request files, by which users behind NFS, Samba or SFTP run the commands of users (docs/requests.md).
 *
 * <p>Root runs {@link org.scoutfs.app.remote.RequestFolder}, which only lists the folder and starts a
 * {@link org.scoutfs.app.remote.RequestProcess} for each request. All else happens in that process, as the owner:
 * {@link org.scoutfs.app.remote.RequestFile} checks and reads the request, {@link org.scoutfs.app.remote.RequestLines}
 * makes command lines of it, and their output goes into the {@link org.scoutfs.app.remote.AnswerFile}.
 */
@NullMarked
package org.scoutfs.app.remote;

import org.jspecify.annotations.NullMarked;
