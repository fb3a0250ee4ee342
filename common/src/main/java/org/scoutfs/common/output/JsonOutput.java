package org.scoutfs.common.output;

import java.io.Writer;
import java.math.BigInteger;
import java.util.List;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;

/**
 * One JSON object on a line for each row, as it comes, in ASCII. Numbers are whole, up to 2<sup>64</sup>-1. A byte of a
 * name that is no part of UTF-8 becomes <code>&#92;udc80</code>..<code>&#92;udcff</code>, U+DC00 + byte; Python's
 * {@code os.fsencode} makes that byte of it again.
 */
final class JsonOutput implements Output {
    private final JsonGenerator json;
    private final FieldSink fields = new Fields();

    /** Never closes {@code out}. */
    JsonOutput(Writer out) {
        this.json = JsonFactory.builder()
                .rootValueSeparator("")
                .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
                .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
                .build()
                .createGenerator(ObjectWriteContext.empty(), out);
    }

    @Override
    public void row(Row row) {
        object(row);
        json.writeRaw('\n');
    }

    private void object(Row row) {
        json.writeStartObject();
        row.fields(fields);
        json.writeEndObject();
    }

    @Override
    public void decoration(String lines) {
        // the rows say it
    }

    @Override
    public void end() {
        json.flush();
    }

    private final class Fields implements FieldSink {
        @Override
        public void text(String name, String value) {
            json.writeStringProperty(name, value);
        }

        @Override
        public void unsigned(String name, long value) {
            if (value >= 0) {
                json.writeNumberProperty(name, value);
            } else {
                json.writeNumberProperty(name, new BigInteger(Long.toUnsignedString(value)));
            }
        }

        @Override
        public void signed(String name, long value) {
            json.writeNumberProperty(name, value);
        }

        @Override
        public void flag(String name, boolean value) {
            json.writeBooleanProperty(name, value);
        }

        @Override
        public void texts(String name, List<String> values) {
            json.writeArrayPropertyStart(name);
            values.forEach(json::writeString);
            json.writeEndArray();
        }

        @Override
        public void rows(String name, List<? extends Row> rows) {
            json.writeArrayPropertyStart(name);
            rows.forEach(JsonOutput.this::object);
            json.writeEndArray();
        }
    }
}
