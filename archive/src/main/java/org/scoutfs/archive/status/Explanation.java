package org.scoutfs.archive.status;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.scoutfs.archive.copy.CopyOptions;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.GivenSum;
import org.scoutfs.archive.rules.AgentDefaults;
import org.scoutfs.archive.rules.Rule;
import org.scoutfs.archive.rules.RuledFile;
import org.scoutfs.archive.rules.Stub;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.cli.output.Amounts;
import org.scoutfs.format.IndexMark;
import org.scoutfs.libc.NameText;

/**
 * Which rule holds for a file, and what the agent does with it next. Users read it, so it has no paths and no stores.
 *
 * @param copies of its present version, without those that are known to be damaged or lost
 * @param wanted how many its rule asks for
 * @param whenSeconds Unix time of the next step; 0 if that has none
 * @param text the same for people
 */
public record Explanation(String rule, int copies, int wanted, Step next, long whenSeconds, String text) {
    static final String REQUESTED = "staged when the request has its turn; cold storage takes hours";

    private static final String CARTRIDGE_LOST = "its cartridge is lost";
    private static final String ASK = "; ask the administrator";

    /** What happens to a file. */
    public enum Step {
        NOTHING,
        ARCHIVE,
        STAGE,
        RELEASE
    }

    /** @param stores of the volume, as far as the agent has them */
    public static Explanation of(
            RuledFile file, List<ArchiveStore> stores, Obstacles obstacles, AgentDefaults defaults, long now) {
        Rule rule = file.rule();
        List<ArchiveRecord> copies = ArchiveRecord.copies(file.facts());
        Set<Long> wanted = rule.stores() != null
                ? rule.stores()
                : stores.stream().map(ArchiveStore::id).collect(Collectors.toSet());
        boolean archived = !copies.isEmpty()
                && copies.stream().map(ArchiveRecord::store).toList().containsAll(wanted);
        String given = file.facts().attribute(FileFacts.GIVEN_SUM);
        Plan plan;
        if (file.state().offline() > 0
                && !file.facts().marks(IndexMark.Kind.STAGE).isEmpty()) {
            plan = new Plan(Step.STAGE, 0, REQUESTED);
        } else if (file.state().size() == 0) {
            plan = Plan.nothing("it is empty; the catalog has its name and attributes");
        } else if (!rule.archives()) {
            plan = Plan.nothing("it is never archived, and never released");
        } else if (file.facts().attribute(GivenSum.WRONG_MARK) != null
                || copies.stream().anyMatch(copy -> GivenSum.differs(given, copy))) {
            plan = Plan.nothing("it does not have the SHA-256 in " + FileFacts.GIVEN_SUM + "; correct or remove that");
        } else {
            plan = archived ? release(file, stores, defaults, now) : archive(file, stores, defaults, now);
        }
        List<Long> sound = copies.stream()
                .map(ArchiveRecord::store)
                .filter(store -> !obstacles.isGone(store))
                .toList();
        plan = heldUp(plan, file, wanted, sound, obstacles);
        return new Explanation(rule.name(), sound.size(), wanted.size(), plan.step, plan.whenSeconds, plan.text);
    }

    /** @param sound the stores that have a copy that is not known to be damaged */
    private static Plan heldUp(Plan plan, RuledFile file, Set<Long> wanted, List<Long> sound, Obstacles obstacles) {
        boolean staging = plan.step == Step.STAGE;
        if (!obstacles.damaged().isEmpty() && (sound.isEmpty() || !staging)) {
            return Plan.nothing(
                    (sound.isEmpty() && file.state().offline() > 0 ? "its contents are lost" : "a copy is damaged")
                            + "; ask the administrator");
        }
        if (!obstacles.cartridges().isEmpty() && sound.isEmpty() && file.state().offline() > 0) {
            return Plan.nothing(CARTRIDGE_LOST + ASK);
        }
        if (!obstacles.cartridges().isEmpty() && plan.step == Step.RELEASE) {
            return Plan.nothing("it is not released while " + obstacles.cartridgeText() + ASK);
        }
        boolean down = staging
                ? !sound.isEmpty() && obstacles.down().containsAll(sound)
                : plan.step != Step.NOTHING && !Collections.disjoint(wanted, obstacles.down());
        if (down) {
            return new Plan(plan.step, 0, "waits for a store that does not answer; ask the administrator");
        }
        return staging && file.state().offline() * VolumeFile.BLOCK > obstacles.roomBytes()
                ? new Plan(plan.step, 0, "waits for room on the data device")
                : plan;
    }

    /** With what is known of the cartridges of its copies, unless it says that already. */
    Explanation withCartridges(Obstacles obstacles) {
        String known = obstacles.cartridgeText();
        if (text.contains(known) || text.contains(CARTRIDGE_LOST)) {
            return this;
        }
        String more = text.replace(ASK, "") + "; " + known + ASK;
        return new Explanation(rule, copies, wanted, next, whenSeconds, more);
    }

    private record Plan(Step step, long whenSeconds, String text) {
        static Plan nothing(String why) {
            return new Plan(Step.NOTHING, 0, "nothing: " + why);
        }
    }

    private static Plan archive(RuledFile file, List<ArchiveStore> stores, AgentDefaults defaults, long now) {
        if (file.rule().among(stores) == null) {
            return Plan.nothing("its rule names a store that the agent does not have; ask the administrator");
        }
        boolean recorded = stores.stream().anyMatch(store -> ArchiveRecord.of(file.facts(), store) != null);
        long wait = new CopyOptions(defaults.settleSeconds(), false, 1)
                .waitSeconds(file.rule().settleSeconds(), file.state(), recorded);
        long when = Math.max(now, Math.min(now, file.facts().ctime().seconds()) + wait);
        return new Plan(
                Step.ARCHIVE, when, "archived " + in(when - now) + (when > now ? ", if it does not change" : ""));
    }

    private static Plan release(RuledFile file, List<ArchiveStore> stores, AgentDefaults defaults, long now) {
        Rule rule = file.rule();
        if (file.state().online() == 0) {
            return Plan.nothing("it is offline until it is read or staged");
        }
        if (!rule.releases()) {
            return Plan.nothing("it is never released");
        }
        if (rule.stub().freedBlocks(file.state()) == 0) {
            return Plan.nothing(file.state().offline() > 0 ? "its stub stays online" : "it is no larger than its stub");
        }
        boolean pinned = file.pinnedUntil() > now;
        String pin = pinned ? "; its pin ends " + in(file.pinnedUntil() - now) : "";
        String stub = rule.stub().equals(Stub.NONE) ? "" : "; its stub stays online";
        String forSpace = "when the data device is " + defaults.highPercent() + " % full";
        boolean watermark = defaults.highPercent() <= 100;
        long age = rule.releaseAfter(defaults.afterSeconds());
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
                "released " + in(when - now) + (watermark && when > now ? ", or " + forSpace : "") + pin + stub);
    }

    private static String in(long seconds) {
        return seconds <= 0 ? "soon" : "in " + Amounts.longDuration(seconds);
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
