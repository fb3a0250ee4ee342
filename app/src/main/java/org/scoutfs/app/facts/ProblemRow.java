package org.scoutfs.app.facts;

import org.scoutfs.common.output.FieldSink;
import org.scoutfs.common.output.Row;

/** A problem for programs. */
public record ProblemRow(Problem problem) implements Row {
    @Override
    public void fields(FieldSink to) {
        to.text("alert", problem.alert());
        to.flag("urgent", problem.urgent());
        to.text("where", problem.where());
        to.text("what", problem.what());
        to.text("advice", problem.advice());
    }
}
