package org.scoutfs.fuse;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.List;

/** Holds the structure of this module as its first page shows it. A new package is entered in {@link #FLOORS}. */
@AnalyzeClasses(packages = "org.scoutfs.fuse", importOptions = ImportOption.DoNotIncludeTests.class)
class FuseFloorsTest {
    private static final String ROOT = "org.scoutfs.fuse";

    /** From below; a package imports only from those before it. */
    private static final List<String> FLOORS = List.of(
            ROOT + ".protocol",
            ROOT + ".ioctl",
            ROOT + ".caller",
            ROOT + ".transport",
            ROOT + ".mount",
            ROOT + ".file",
            ROOT + ".notify",
            ROOT + ".cache",
            ROOT + ".operation",
            ROOT + ".restart",
            ROOT);

    @ArchTest
    static final ArchRule packagesImportOnlyFromFloorsBelow = classes().should(standOnTheirFloor());

    private static ArchCondition<JavaClass> standOnTheirFloor() {
        return new ArchCondition<>("stand on their floor") {
            @Override
            public void check(JavaClass from, ConditionEvents events) {
                int floor = FLOORS.indexOf(from.getPackageName());
                if (floor < 0) {
                    events.add(SimpleConditionEvent.violated(from, "enter " + from.getPackageName() + " in FLOORS"));
                }
                for (Dependency dependency : from.getDirectDependenciesFromSelf()) {
                    JavaClass to = dependency.getTargetClass().getBaseComponentType();
                    if (to.getPackageName().startsWith(ROOT) && FLOORS.indexOf(to.getPackageName()) > floor) {
                        events.add(SimpleConditionEvent.violated(from, dependency.getDescription()));
                    }
                }
            }
        };
    }
}
