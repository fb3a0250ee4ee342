package org.scoutfs.app;

import java.util.stream.Collectors;
import org.scoutfs.app.man.ManPage;

/** Prints the manual page scoutfs(8). The installation runs this class. */
public final class ManPageMain {
    private ManPageMain() {}

    public static void main(String[] args) {
        System.out.print(page());
    }

    public static String page() {
        return ManPage.of(
                Main.commandLine().getCommandSpec(),
                CommandTable.Group.MODULE.commands().stream()
                        .map(CommandTable::commandName)
                        .collect(Collectors.toSet()));
    }
}
