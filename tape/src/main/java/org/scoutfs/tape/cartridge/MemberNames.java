package org.scoutfs.tape.cartridge;

/**
 * The names that members have in a tar file. No name is absolute or contains {@code ..}, whatever the path of the file
 * is.
 */
final class MemberNames {
    /** The longest path that is used as a name. It leaves room within PATH_MAX for what the name of a piece adds. */
    private static final int MAX_PATH_BYTES = 4000;

    private static final int MAX_NAME_BYTES = 255;

    private MemberNames() {}

    /**
     * Returns the name of a whole file. A path that tar could not create is replaced by inode number and data version;
     * the index still has the path.
     */
    static String ofFile(SourceFile file) {
        String path = file.path().latin1();
        if (file.kind() == SourceFile.Kind.CATALOG) {
            return "catalog/" + path;
        }
        return isExtractable(path) ? "files/" + path : "inodes/" + version(file);
    }

    static String ofPiece(SourceFile file, int piece, boolean last) {
        if (piece == 0 && last) {
            return ofFile(file);
        }
        return "pieces/" + version(file) + "/" + ofFile(file) + "/" + Line.padded(piece, 8) + (last ? ".last" : "");
    }

    /**
     * Returns the name of a tar file's header, index or checksums. The names differ between tar files, so many can be
     * extracted into one directory.
     */
    static String ofOwn(long labelling, int fileNumber, String name) {
        return "scoutfs/" + Line.ofId(labelling) + "/" + Line.padded(fileNumber, 6) + "/" + name;
    }

    static boolean isExtractable(String path) {
        if (path.length() > MAX_PATH_BYTES || path.indexOf(0) >= 0) {
            return false;
        }
        for (String name : path.split("/", -1)) {
            if (name.isEmpty() || name.equals(".") || name.equals("..") || name.length() > MAX_NAME_BYTES) {
                return false;
            }
        }
        return true;
    }

    private static String version(SourceFile file) {
        return Long.toUnsignedString(file.inode()) + "." + Long.toUnsignedString(file.dataVersion());
    }
}
