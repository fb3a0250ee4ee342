package org.scoutfs.archive.backend.s3;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.scoutfs.common.value.LimitedInput;
import org.scoutfs.common.value.PastedText;
import org.scoutfs.libc.NameText;
import software.amazon.awssdk.profiles.ProfileFile;

/**
 * Reads {@code ~/.aws/credentials} and {@code ~/.aws/config}, tolerating the quotes, upper case and encodings that
 * people and their editors produce.
 */
final class SharedFile {
    private static final Pattern PROPERTY = Pattern.compile("(\\s*[\\w-]+\\s*)=(.*)");
    private static final Pattern QUOTED = Pattern.compile("(?:\"([^\"]*)\"|'([^']*)')(?:\\s+[#;].*)?");

    private SharedFile() {}

    static ProfileFile read(Path file, ProfileFile.Type type) throws IOException {
        try {
            String text = PastedText.decode(LimitedInput.read(file, LimitedInput.SETTINGS_BYTES))
                    .lines()
                    .map(SharedFile::clean)
                    .collect(Collectors.joining("\n"));
            return ProfileFile.builder()
                    .content(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)))
                    .type(type)
                    .build();
        } catch (AccessDeniedException e) {
            throw new IOException("cannot read " + NameText.of(file) + ": permission denied", e);
        } catch (IllegalArgumentException e) {
            // The library's message has the number of the line, but none of its possibly secret text.
            throw new IOException("cannot use " + NameText.of(file) + ": " + e.getMessage() + "; correct that line", e);
        }
    }

    /** Returns a line with its key in lower case and its value without quotes. */
    private static String clean(String line) {
        Matcher property = PROPERTY.matcher(line);
        if (!property.matches()) {
            return line;
        }
        String key = property.group(1).toLowerCase(Locale.ROOT);
        String value = PastedText.strip(property.group(2));
        Matcher quoted = QUOTED.matcher(value);
        // Keep the quotes of credential_process, because a shell runs that command and needs them.
        if (quoted.matches() && !key.strip().equals("credential_process")) {
            value = quoted.group(quoted.group(1) != null ? 1 : 2);
        }
        return key + "= " + value;
    }
}
