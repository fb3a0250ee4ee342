package org.scoutfs.format;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * Tags in an xattr's name: {@code scoutfs.} followed by {@code hide.}, {@code indx.}, {@code srch.} and {@code totl.}
 * in any order, each at most once, then free text. spec/format/xattrs.md#extended-attributes,
 * spec/filesystem/xattrs.md#tags.
 */
public record XattrTags(boolean hide, boolean indx, boolean srch, boolean totl) {
    /** A name without tags. */
    public static final XattrTags NONE = new XattrTags(false, false, false, false);

    private static final String PREFIX = "scoutfs.";
    private static final List<String> TAGS = List.of("hide.", "indx.", "srch.", "totl.");
    private static final int TAG_LENGTH = 5;
    /** Shorter names are plain, whatever they begin with. */
    private static final int MIN_TAGGED_LENGTH = 14;

    /**
     * The tags of an xattr's full name, {@link #NONE} for a plain name; empty for a name that must be rejected because
     * it begins with {@code scoutfs.} and no tag follows, or repeats a tag. A name with both totl and indx is not
     * rejected here, see {@link #isConflicting}.
     */
    public static Optional<XattrTags> parse(byte[] name) {
        String text = new String(name, StandardCharsets.ISO_8859_1);
        if (text.length() < MIN_TAGGED_LENGTH || !text.startsWith(PREFIX)) {
            return Optional.of(NONE);
        }
        boolean[] has = new boolean[TAGS.size()];
        int at = PREFIX.length();
        for (int tag = tagAt(text, at); tag >= 0; tag = tagAt(text, at)) {
            if (has[tag]) {
                return Optional.empty();
            }
            has[tag] = true;
            at += TAG_LENGTH;
        }
        return at == PREFIX.length() ? Optional.empty() : Optional.of(new XattrTags(has[0], has[1], has[2], has[3]));
    }

    /** Whether there is any tag. */
    public boolean any() {
        return hide || indx || srch || totl;
    }

    /** Whether the tags exclude each other: totl and indx together are rejected. */
    public boolean isConflicting() {
        return totl && indx;
    }

    /** Returns the index of the tag that begins at an offset; -1 if none does. */
    private static int tagAt(String text, int at) {
        for (int tag = 0; tag < TAGS.size(); tag++) {
            if (text.startsWith(TAGS.get(tag), at)) {
                return tag;
            }
        }
        return -1;
    }
}
