package org.scoutfs.app;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The structure of the modules common, archive, tape and app: a package imports only from lower floors of
 * {@link #FLOORS}, and those of the archive keep their {@link #BUDGETS}.
 */
class AppFloorsTest {
    private static final String ROOT = "org.scoutfs.";

    /** From the lowest floor up. */
    private static final List<String> FLOORS = List.of(
            "tape.scsi",
            "tape.device tape.sim",
            "tape.cartridge",
            "tape.library tape.selftest",
            "common.value common.system",
            "common.command",
            "common.log common.output common.progress",
            "common.ioctl",
            "common.mounts app.man app.print",
            "app.control app.unmounted",
            "app.mount archive",
            "archive.backend",
            "archive.backend.s3",
            "archive.volume",
            "archive.catalog",
            "archive.store",
            "archive.hosts",
            "archive.rules",
            "archive.space",
            "archive.copy",
            "archive.past",
            "archive.upkeep",
            "archive.agent",
            "archive.tape",
            "app.bulk app.facts app.requestfiles app.usercommands app.quota",
            "app.archive app.demo app.locks app.scrub app.status app.support app.top",
            "app.fenced app.metrics app.mounted app.tape",
            "app",
            "archive.migrate");

    /** The most lines of code that a package of the archive may have. To make room, delete something. */
    private static final Map<String, Integer> BUDGETS = Map.ofEntries(
            Map.entry("", 800),
            Map.entry("backend", 2200),
            Map.entry("backend/s3", 2800),
            Map.entry("volume", 1700),
            Map.entry("catalog", 3500),
            Map.entry("store", 7400),
            Map.entry("hosts", 1800),
            Map.entry("rules", 2200),
            Map.entry("space", 4520),
            Map.entry("copy", 2300),
            Map.entry("past", 3300),
            Map.entry("upkeep", 6400),
            Map.entry("agent", 5000),
            Map.entry("tape", 9200),
            Map.entry("migrate", 600));

    private static final Pattern CODE = Pattern.compile("\\s*+(?!$|/?\\*|//|import |package )");

    private static final Map<String, Integer> FLOOR_OF = floorOf();

    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(AppFloorsTest::isMain)
            .importPackages("org.scoutfs.common", "org.scoutfs.archive", "org.scoutfs.tape", "org.scoutfs.app");

    @Test
    void packagesImportOnlyFromFloorsBelow() {
        classes().should(standOnTheirFloor()).check(CLASSES);
    }

    @Test
    void eachPackageOfTheArchiveKeepsItsBudget() throws IOException {
        Path top = Path.of("../archive/src/main/java/org/scoutfs/archive");
        Map<String, Long> lines = new TreeMap<>();
        try (Stream<Path> files = Files.walk(top)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                long code = Files.readAllLines(file).stream()
                        .filter(line -> CODE.matcher(line).lookingAt())
                        .count();
                lines.merge(top.relativize(file.getParent()).toString(), code, Long::sum);
            }
        }
        assertThat(lines).containsOnlyKeys(BUDGETS.keySet());
        lines.forEach((name, count) ->
                assertThat(count).as("the lines of archive/%s", name).isLessThanOrEqualTo((long) BUDGETS.get(name)));
    }

    @Test
    void theRestOfTheArchiveKnowsNothingOfTape() {
        noClasses()
                .that()
                .resideInAPackage("org.scoutfs.archive..")
                .and()
                .resideOutsideOfPackage("org.scoutfs.archive.tape..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("org.scoutfs.archive.tape..", "org.scoutfs.tape..")
                .check(CLASSES);
    }

    /** A mistake in the join must not reach the check that is to catch it. */
    @Test
    void theGateKnowsNothingOfTheUpkeep() {
        String gate = "org\\.scoutfs\\.archive\\.upkeep\\.(Gate|Witness|Tree|Difference|NamedVersions)(\\$.*)?";
        noClasses()
                .that()
                .haveNameMatching(gate)
                .should()
                .dependOnClassesThat(DescribedPredicate.describe(
                        "are other classes of the upkeep",
                        type -> nameOf(type).equals("archive.upkeep")
                                && !type.getBaseComponentType().getName().matches(gate)))
                .check(CLASSES);
    }

    /** The store finds it as a service, so no other package can come to know the former formats. */
    @Test
    void nothingImportsTheMigration() {
        assertThat(FLOORS).last().isEqualTo("archive.migrate");
    }

    @Test
    void contentsAreDestroyedOnlyThroughTheGate() {
        assertThat(callers("archive.store.ArchiveStore", "deleteContents")).containsExactly("Gate");
        assertThat(callers("archive.store.CountedStorage", "deleteContents"))
                .containsExactly("ArchiveStore", "CountedStorage");
        assertThat(callers("archive.tape.CartridgeGate", "relabel")).containsExactly("CartridgeGate");
        assertThat(callers("archive.upkeep.Gate", "wantedOn")).containsExactly("CartridgeGate");
        // LabelJob writes to blank and foreign cartridges, and is the explicit way to give a retired one up.
        assertThat(callers("tape.cartridge.Cartridge", "label|labelByForce|relabel"))
                .containsExactly("CartridgeGate", "LabelJob");
    }

    /** Returns the classes outside of the module tape that call some methods with parameters. */
    private static List<String> callers(String type, String methods) {
        return CLASSES.get(ROOT + type).getMethods().stream()
                .filter(method -> method.getName().matches(methods)
                        && !method.getParameters().isEmpty())
                .flatMap(method -> method.getAccessesToSelf().stream())
                .map(access -> access.getOriginOwner())
                .filter(caller -> !nameOf(caller).startsWith("tape."))
                .map(JavaClass::getSimpleName)
                .distinct()
                .sorted()
                .toList();
    }

    /** The process that must never fail knows neither the archive agent nor any command but its own. */
    @Test
    void theDaemonKnowsNoOtherCommand() {
        noClasses()
                .that()
                .resideInAnyPackage("org.scoutfs.app.mount", "org.scoutfs.app.control")
                .should()
                .dependOnClassesThat(DescribedPredicate.describe(
                        "are in other packages of app or in archive",
                        type -> type.getPackageName().startsWith("org.scoutfs.archive")
                                || type.getPackageName().startsWith("org.scoutfs.app")
                                        && !type.getPackageName().matches("org\\.scoutfs\\.app\\.(mount|control)")))
                .check(CLASSES);
    }

    /** Ioctls are sent without FUSE code. Only finding the mounts of this host needs some: the mount table. */
    @Test
    void clientsOfAMountDoNotUseTheModuleFuse() {
        noClasses()
                .that()
                .resideOutsideOfPackages("org.scoutfs.app..", "org.scoutfs.common.mounts")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.scoutfs.fuse..")
                .check(CLASSES);
    }

    /** Help and completion load the classes of all commands. */
    @Test
    void onlyTheArchiveAndTapeCommandsLoadTheModuleTape() {
        noClasses()
                .that()
                .resideOutsideOfPackages("org.scoutfs.tape..", "org.scoutfs.archive..", "org.scoutfs.app.tape")
                .or()
                .areAnnotatedWith("picocli.CommandLine$Command")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.scoutfs.tape..")
                .check(CLASSES);
    }

    private static Map<String, Integer> floorOf() {
        Map<String, Integer> floors = new HashMap<>();
        for (int floor = 0; floor < FLOORS.size(); floor++) {
            for (String name : FLOORS.get(floor).split(" ")) {
                floors.put(name, floor);
            }
        }
        return floors;
    }

    private static ArchCondition<JavaClass> standOnTheirFloor() {
        return new ArchCondition<>("stand on their floor") {
            @Override
            public void check(JavaClass from, ConditionEvents events) {
                String here = nameOf(from);
                if (!FLOOR_OF.containsKey(here)) {
                    events.add(SimpleConditionEvent.violated(from, "enter package " + here + " in FLOORS"));
                    return;
                }
                for (Dependency dependency : from.getDirectDependenciesFromSelf()) {
                    String there = nameOf(dependency.getTargetClass().getBaseComponentType());
                    if (!there.equals(here)
                            && FLOOR_OF.getOrDefault(there, -1) >= FLOOR_OF.getOrDefault(here, FLOORS.size())) {
                        events.add(SimpleConditionEvent.violated(from, dependency.getDescription()));
                    }
                }
            }
        };
    }

    private static String nameOf(JavaClass type) {
        return type.getPackageName().replace(ROOT, "");
    }

    /** Neither tests nor their helpers. */
    private static boolean isMain(Location location) {
        return !location.contains("/test-classes/") && !location.contains("-tests.jar");
    }
}
