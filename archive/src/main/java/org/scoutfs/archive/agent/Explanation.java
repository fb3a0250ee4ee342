package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import org.scoutfs.archive.copy.CopyOptions;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.rules.Rule;
import org.scoutfs.archive.rules.RuledFile;
import org.scoutfs.archive.rules.Stub;
import org.scoutfs.archive.space.LastingCopies;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.common.output.Amounts;
import org.scoutfs.format.IndexMark;
import org.scoutfs.libc.NameText;

/**
 * Which rule applies to a file, and what the agent does with the file next. Ordinary users read it, so it names no
 * paths and no stores.
 *
 * @param copies the number of copies of the current data version, without those known to be damaged or lost
 * @param wanted the number of copies that the rule asks for
 * @param whenSeconds the Unix time of the next step; 0 if no time is known
 * @param text the next step, described for people
 */
public record Explanation(String rule, int copies, int wanted, Step next, long whenSeconds, String text) {
    /** The explanation for a released file with which the agent has nothing left to do. */
    public static final String OFFLINE = "it is offline until it is read or staged";

    /** When a stage request gets room, if the agent has watermarks. */
    private static final String ROOM_COMES =
            ", until other files may be released (see the setting 'keep'); a program that reads the file is served"
                    + " first";

    /** What the agent does next with a file. */
    public enum Step {
        NOTHING,
        ARCHIVE,
        STAGE,
        RELEASE
    }

    /**
     * Builds the explanation of what the agent does next with a file, from its status and the problems that may keep
     * the agent from it.
     */
    public static Explanation of(
            FileStatus file, List<ArchiveStore> stores, Obstacles obstacles, ArchiveSettings settings, long now) {
        Plan plan = applyObstacles(plan(file, stores, settings, now), file, obstacles, settings);
        if (obstacles.down().isEmpty()
                && !file.hasDamagedCopy()
                && obstacles.damaged().isEmpty()) {
            plan = withOutlooks(plan, file, stores, now);
        }
        String media = plan.hold() == Plan.Hold.MEDIUM ? "" : obstacles.mediaText();
        String text = plan.text()
                + (media.isEmpty() ? "" : "; " + media)
                + (plan.needsAdministrator() || !media.isEmpty() ? "; ask the administrator" : "");
        return new Explanation(
                file.rule().name(),
                storesWithUsableCopy(file, obstacles).size(),
                file.wanted().size(),
                plan.step(),
                plan.whenSeconds(),
                text);
    }

    private static Plan plan(FileStatus file, List<ArchiveStore> stores, ArchiveSettings settings, long now) {
        if (file.state().offline() > 0
                && !file.facts().marks(IndexMark.Kind.STAGE).isEmpty()) {
            return new Plan(
                    Step.STAGE,
                    0,
                    "staged when the request has its turn; that takes minutes from tape, and hours from cold storage");
        }
        if (!file.hasContents()) {
            return Plan.nothing("it is empty; the catalog has its name and attributes");
        }
        if (!file.rule().archives()) {
            return Plan.nothing("it is never archived, and never released");
        }
        if (file.rule().lacksStore()) {
            return Plan.nothing(
                    "it is neither archived nor released, because its rule has no store in use or cannot be read",
                    Plan.Hold.TROUBLE);
        }
        if (file.hasWrongSum()) {
            return Plan.nothing(
                    "it does not have the SHA-256 in " + FileFacts.GIVEN_SUM + "; correct or remove that attribute");
        }
        return file.isInAllStores()
                ? release(file.ruled(), stores, settings, now)
                : archive(file, stores, settings, now);
    }

    private static Plan withOutlooks(Plan plain, FileStatus file, List<ArchiveStore> stores, long now) {
        try {
            Plan plan = plain;
            for (Outlook outlook : stores.stream()
                    .map(store -> store.implementationOf(Outlook.class, Outlook.NONE))
                    .distinct()
                    .toList()) {
                plan = outlook.adjust(plan, file, stores, now);
            }
            return plan;
        } catch (IOException e) {
            return plain;
        }
    }

    /** Returns the ids of the stores that have a copy of the file which is not known to be damaged or lost. */
    private static List<Long> storesWithUsableCopy(FileStatus file, Obstacles obstacles) {
        return file.copies().stream()
                .map(ArchiveRecord::store)
                .filter(store -> !obstacles.isGone(store))
                .toList();
    }

    private static Plan applyObstacles(Plan plan, FileStatus file, Obstacles obstacles, ArchiveSettings settings) {
        List<Long> sound = storesWithUsableCopy(file, obstacles);
        boolean staging = plan.step() == Step.STAGE;
        boolean lost = sound.isEmpty() && file.state().offline() > 0;
        if (file.isStranded()) {
            return Plan.nothing("its contents are only in a store that the volume no longer uses", Plan.Hold.TROUBLE);
        }
        if ((file.hasDamagedCopy() || !obstacles.damaged().isEmpty()) && (sound.isEmpty() || !staging)) {
            return Plan.nothing(lost ? "its contents are lost" : "a copy is damaged", Plan.Hold.TROUBLE);
        }
        if (!obstacles.media().isEmpty() && lost) {
            return Plan.nothing("its cartridge is lost", Plan.Hold.MEDIUM);
        }
        if (!obstacles.media().isEmpty() && plan.step() == Step.RELEASE) {
            return Plan.nothing("it is not released while " + obstacles.mediaText(), Plan.Hold.MEDIUM);
        }
        if (obstacles.lacksKeyCopy() && plan.step() == Step.RELEASE) {
            return plan.blocked("waits until root has run 'scoutfs archive store set --key-copy'");
        }
        LastingCopies.Shortage shortage = obstacles.shortage();
        if (shortage != null && plan.step() == Step.RELEASE) {
            return shortage.unread().isEmpty()
                    ? plan.blocked("waits for more copies: " + shortage.text())
                    : plan.with(plan.whenSeconds(), plan.text() + "; " + shortage.text());
        }
        boolean down = staging
                ? !sound.isEmpty() && obstacles.down().containsAll(sound)
                : plan.step() != Step.NOTHING && !Collections.disjoint(file.wanted(), obstacles.down());
        if (down) {
            return plan.blocked("waits for a store that does not answer");
        }
        return staging && file.state().offline() * VolumeFile.BLOCK > obstacles.roomBytes()
                ? new Plan(
                        plan.step(),
                        0,
                        "waits for room on the data device"
                                + (settings.value(Setting.HIGH_WATER) <= 100 ? ROOM_COMES : ""),
                        Plan.Hold.ROOM)
                : plan;
    }

    private static Plan archive(FileStatus file, List<ArchiveStore> stores, ArchiveSettings settings, long now) {
        if (!stores.stream().map(ArchiveStore::id).toList().containsAll(file.wanted())) {
            return Plan.nothing("it needs a copy in a store that the agent does not have", Plan.Hold.TROUBLE);
        }
        boolean recorded = stores.stream().anyMatch(store -> ArchiveRecord.of(file.facts(), store) != null);
        long wait = new CopyOptions(settings.value(Setting.SETTLE), false, 1)
                .waitSeconds(file.rule().settleSeconds(), file.state(), recorded);
        long when = Math.max(now, Math.min(now, file.facts().ctime().seconds()) + wait);
        return new Plan(
                Step.ARCHIVE,
                when,
                "archived " + describeDelay(when - now) + (when > now ? ", if it does not change" : ""));
    }

    private static Plan release(RuledFile file, List<ArchiveStore> stores, ArchiveSettings settings, long now) {
        Rule rule = file.rule();
        if (file.state().online() == 0) {
            return Plan.nothing(OFFLINE);
        }
        if (!rule.releases()) {
            return Plan.nothing("it is never released");
        }
        if (rule.stub().freedBlocks(file.state()) == 0) {
            return Plan.nothing(file.state().offline() > 0 ? "its stub stays online" : "it is no larger than its stub");
        }
        boolean pinned = file.pinnedUntil() > now;
        String pin = pinned ? "; its pin ends " + describeDelay(file.pinnedUntil() - now) : "";
        String stub = rule.stub().equals(Stub.NONE) ? "" : "; its stub stays online";
        String forSpace = "when the data device is " + settings.value(Setting.HIGH_WATER) + " % full";
        boolean watermark = settings.value(Setting.HIGH_WATER) <= 100;
        long age = rule.releaseAfter(settings.value(Setting.RELEASE_AFTER));
        if (!pinned && !file.facts().marks(IndexMark.Kind.RELEASE).isEmpty()) {
            return new Plan(Step.RELEASE, now, "released soon, on request" + stub);
        }
        if (age == Rule.NEVER) {
            return watermark
                    ? new Plan(Step.RELEASE, 0, "released " + forSpace + pin + stub)
                    : Plan.nothing("it is released only on request" + pin);
        }
        long when = Math.max(Math.max(now, file.pinnedUntil()), file.lastUse(stores, now) + age);
        return new Plan(
                Step.RELEASE,
                when,
                "released " + describeDelay(when - now) + (watermark && when > now ? ", or " + forSpace : "") + pin
                        + stub);
    }

    private static String describeDelay(long seconds) {
        return seconds <= 0 ? "soon" : "in " + Amounts.longDuration(seconds);
    }

    /** Returns the text without the prefix "nothing: ", for output that has no heading "next". */
    public String reason() {
        return next == Step.NOTHING && text.startsWith(Plan.NOTHING) ? text.substring(Plan.NOTHING.length()) : text;
    }

    public byte[] encode() {
        return NameText.encode(String.join("\n", rule, "" + copies, "" + wanted, next.name(), "" + whenSeconds, text));
    }

    public static Explanation decode(byte[] bytes) {
        String[] lines = NameText.decode(bytes).split("\n", 6);
        return new Explanation(
                lines[0],
                Integer.parseInt(lines[1]),
                Integer.parseInt(lines[2]),
                Step.valueOf(lines[3]),
                Long.parseLong(lines[4]),
                lines[5]);
    }
}
