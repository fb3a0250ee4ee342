package org.scoutfs.common.value;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimeSpanTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        0               | 0
        90              | 90
        90S             | 90
        3m              | 180
        3MIN            | 180
        12H             | 43200
        30d             | 2592000
        2w              | 1209600
        1h30m           | 5400
        1h 30min        | 5400
        1 day, 2 Hours  | 93600
        90 days         | 7776000
        '\u00a090\u202f days\u200b' | 7776000
        3 months        | 7776000
        3mo             | 7776000
        3Mo             | 7776000
        1y              | 31536000
        999999999d      | 86399999913600
        """)
    void readsSpans(String text, long seconds) {
        assertThat(new TimeSpan().convert(text)).isEqualTo(seconds);
    }

    @ParameterizedTest
    @CsvSource({"300, 300", "0x1d, 29", "010, 10", "5m, 300", "1d, 86400"})
    void readsNumbersAsOtherOptionsDo(String text, long seconds) {
        assertThat(new TimeSpan.OrNumber().convert(text)).isEqualTo(seconds);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        90        | 90d for days or 90s for seconds
        6m        | 6mo for months or 6min for minutes
        6 m       | 6mo for months or 6min for minutes
        1y6m      | 6mo for months or 6min for minutes
        2 years 6m | 6mo for months or 6min for minutes
        """)
    void refusesWhatCanBeMisread(String text, String expected) {
        assertThatExceptionOfType(BadValue.class)
                .isThrownBy(() -> new TimeSpan.Unambiguous().convert(text))
                .extracting(BadValue::expected)
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "90s, 90", "6min, 360", "1h30m, 5400", "1m30s, 90", "1mo, 2592000"})
    void takesWhatCannotBeMisread(String text, long seconds) {
        assertThat(new TimeSpan.Unambiguous().convert(text)).isEqualTo(seconds);
    }

    @ParameterizedTest
    @ValueSource(strings = {"3M", "3 M", "1y3M"})
    void doesNotTakeMonthsForMinutes(String text) {
        assertThatExceptionOfType(BadValue.class)
                .isThrownBy(() -> new TimeSpan().convert(text))
                .withMessage("ambiguous span of time: '" + text + "'")
                .extracting(BadValue::expected)
                .isEqualTo("3mo for months or 3min for minutes");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-1", "-1h", "d", "1.5h", "1,5h", "1h30", "1 000", "500ms", "3 fortnights", "1h ago"})
    void refusesOtherWords(String text) {
        assertThatExceptionOfType(BadValue.class)
                .isThrownBy(() -> new TimeSpan().convert(text))
                .withMessageStartingWith("invalid span of time");
    }

    @ParameterizedTest
    @ValueSource(strings = {"99999999999999999999", "9223372036854775807y", "999999999d1s"})
    void refusesOverflow(String text) {
        assertThatExceptionOfType(BadValue.class)
                .isThrownBy(() -> new TimeSpan().convert(text))
                .withMessageStartingWith("span of time is too long");
    }
}
