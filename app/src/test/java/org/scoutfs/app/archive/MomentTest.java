package org.scoutfs.app.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.scoutfs.common.value.BadValue;

class MomentTest {
    private static final ZonedDateTime NOW = ZonedDateTime.parse("2026-12-26T12:00+01:00[Europe/Berlin]");

    private static Moment.At at(String instant) {
        return new Moment.At(false, Instant.parse(instant).getEpochSecond());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        2026-12-01                          | 2026-12-01T22:59:59Z
        December 1, 2026                    | 2026-12-01T22:59:59Z
        1 may 2026                          | 2026-05-01T21:59:59Z
        Today                               | 2026-12-26T22:59:59Z
        yesterday                           | 2026-12-25T22:59:59Z
        2026-12-01 8:30                     | 2026-12-01T07:30:00Z
        ' 2026-12-01\u00a0 8:30\u202fpm '   | 2026-12-01T19:30:00Z
        2026-12-01t08:30:05z                | 2026-12-01T08:30:05Z
        2026-12-01T08:30:05-05:00           | 2026-12-01T13:30:05Z
        2026-12-01T08:30:05,123456789+01:00 | 2026-12-01T07:30:05Z
        2026-12-01 08:30:05.999999999 +0530 | 2026-12-01T03:00:05Z
        2026-12-01 08:30+0100               | 2026-12-01T07:30:00Z
        Tue Dec  1 08:30:05 UTC 2026        | 2026-12-01T08:30:05Z
        tue dec  1 08:30:05 cet 2026        | 2026-12-01T07:30:05Z
        Tue Dec  1 08:30:05 -03 2026        | 2026-12-01T11:30:05Z
        Tue Dec  1 08:30:05 2026            | 2026-12-01T07:30:05Z
        Tue Dec  1 08:30:05 PM EST 2026     | 2026-12-02T01:30:05Z
        Tue 01 Dec 2026 12:30:05 AM UTC     | 2026-12-01T00:30:05Z
        Tue  1 Dec 08:30:05 GMT 2026        | 2026-12-01T08:30:05Z
        Tue, 01 Dec 2026 08:30:05 +0100     | 2026-12-01T07:30:05Z
        Tue 2026-12-01 08:30:05 UTC         | 2026-12-01T08:30:05Z
        Sun Oct 25 02:30:00 CEST 2026       | 2026-10-25T00:30:00Z
        Sun Oct 25 02:30:00 CET 2026        | 2026-10-25T01:30:00Z
        2026-07-01 12:00 CET                | 2026-07-01T11:00:00Z
        18:30                               | 2026-12-25T17:30:00Z
        8:30                                | 2026-12-26T07:30:00Z
        12:00                               | 2026-12-26T11:00:00Z
        11:30 UTC                           | 2026-12-25T11:30:00Z
        yesterday 18:30                     | 2026-12-25T17:30:00Z
        8:30 today                          | 2026-12-26T07:30:00Z
        @86400                              | 1970-01-02T00:00:00Z
        """)
    void readsTimes(String text, String instant) {
        assertThat(Moment.parse(text, NOW)).isEqualTo(at(instant));
    }

    @ParameterizedTest
    @CsvSource({"NOW, 0", "3h, 10800", "3min, 180", "1h 30min AGO, 5400", "2 weeks ago, 1209600", "3mo, 7776000"})
    void readsSpansBeforeNow(String text, long seconds) {
        assertThat(Moment.parse(text, NOW)).isEqualTo(new Moment.At(true, seconds));
    }

    @ParameterizedTest
    @CsvSource({
        "Asia/Kolkata,        2026-12-01 12:00 IST, 2026-12-01T06:30:00Z",
        "Asia/Jerusalem,      2026-12-01 12:00 IST, 2026-12-01T10:00:00Z",
        "Europe/Dublin,       2026-07-01 12:00 IST, 2026-07-01T11:00:00Z",
        "Asia/Shanghai,       2026-12-01 12:00 CST, 2026-12-01T04:00:00Z",
        "America/Chicago,     2026-11-01 01:30 CDT, 2026-11-01T06:30:00Z",
        "America/Chicago,     2026-11-01 01:30 CST, 2026-11-01T07:30:00Z",
        "America/Los_Angeles, 2026-12-01 12:00 PST, 2026-12-01T20:00:00Z",
        "Asia/Manila,         2026-12-01 12:00 PST, 2026-12-01T04:00:00Z"
    })
    void readsAmbiguousAbbreviationsOfTheLocalZone(ZoneId zone, String text, String instant) {
        assertThat(Moment.parse(text, NOW.withZoneSameInstant(zone))).isEqualTo(at(instant));
    }

    @ParameterizedTest
    @CsvSource({"2026-10-25T01:10:00Z, 2026-10-25T00:30:00Z", "2026-10-25T01:40:00Z, 2026-10-25T01:30:00Z"})
    void timeAloneIsTheLastOneWhenClocksGoBack(Instant now, String instant) {
        assertThat(Moment.parse("2:30", now.atZone(NOW.getZone()))).isEqualTo(at(instant));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        1M                           | ambiguous span
        3M ago                       | ambiguous span
        01/02/2026                   | ambiguous order
        1.2.2026 8:30                | ambiguous order
        01-02-26                     | ambiguous order
        Tue Dec  1 08:30:05 IST 2026 | ambiguous or unknown time zone
        2026-12-01 8:30 CST          | ambiguous or unknown time zone
        99999999999999999999d        | span of time is too long
        ''                           | invalid time
        90                           | invalid time
        2026-02-30                   | invalid time
        2026-12-01 24:30             | invalid time
        2026-12-01 8:30.5            | invalid time
        2026-12-01 13:30 PM          | invalid time
        2026-12-01 8:30 +2500        | invalid time
        2026-12-01 8:30 UTC+1        | invalid time
        Mon Dec  1 08:30:05 UTC 2026 | invalid time
        Dec 1 08:30                  | invalid time
        """)
    void refusesWhatIsNotClear(String text, String message) {
        assertThatExceptionOfType(BadValue.class)
                .isThrownBy(() -> Moment.parse(text, NOW))
                .withMessageStartingWith(message);
    }

    @Test
    void aDateAloneBeginsAPeriodAtMidnight() {
        assertThat(new Moment.Since().convert("2026-12-01")).isEqualTo(new Moment().convert("2026-12-01 0:00"));
        for (String exact : List.of("2026-12-01 8:30", "7d", "@1800000000")) {
            assertThat(new Moment.Since().convert(exact)).isEqualTo(new Moment().convert(exact));
        }
    }
}
