package org.scoutfs.tape.library;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.scoutfs.tape.device.Changer;
import org.scoutfs.tape.device.Element;

/** The elements of a changer at one moment. */
record Inventory(List<Element> elements) {
    /**
     * The cartridges of an inventory, split by whether they can be mounted.
     *
     * @param leftOut the cartridges that cannot be mounted
     */
    record Usable(Set<String> barcodes, List<Stock.LeftOut> leftOut) {}

    List<Element> of(Element.Type type) {
        return elements.stream().filter(element -> element.type() == type).toList();
    }

    /** Returns this inventory with one element replaced. */
    Inventory with(Element changed) {
        return new Inventory(elements.stream()
                .map(element -> element.address() == changed.address() ? changed : element)
                .toList());
    }

    Optional<Element> elementOf(Bay bay) {
        return Changer.elementOf(bay.identity, of(Element.Type.DRIVE));
    }

    /** Returns the slot or robot that holds a cartridge, if one does. */
    Optional<Element> shelved(String barcode) {
        return elements.stream()
                .filter(element -> element.type() == Element.Type.SLOT || element.type() == Element.Type.ROBOT)
                .filter(element -> element.barcode().equals(barcode))
                .findFirst();
    }

    List<Element> inMailSlots() {
        return of(Element.Type.MAIL_SLOT).stream().filter(Element::full).toList();
    }

    /**
     * Returns the empty elements of a type. Those come first that are within reach, and are not the home slot of a
     * cartridge in a drive.
     */
    List<Element> free(Element.Type type) {
        Set<Integer> homes =
                of(Element.Type.DRIVE).stream().map(Element::source).collect(Collectors.toSet());
        return of(type).stream()
                .filter(element -> !element.full())
                .sorted(Comparator.comparing((Element element) -> element.abnormal() || !element.accessible())
                        .thenComparing(element -> homes.contains(element.address())))
                .toList();
    }

    /** Returns the slot that a cartridge came from if it is free, otherwise any free slot. */
    Optional<Element> homeOf(Element holder) {
        List<Element> free = free(Element.Type.SLOT);
        return free.stream()
                .filter(slot -> slot.address() == holder.source())
                .findFirst()
                .or(() -> free.stream().findFirst());
    }

    /** Returns a free slot, if enough others remain for the cartridges that are in drives. */
    Optional<Element> spareSlot() {
        List<Element> free = free(Element.Type.SLOT);
        return free.size()
                        > of(Element.Type.DRIVE).stream().filter(Element::full).count()
                ? Optional.of(free.getFirst())
                : Optional.empty();
    }

    Usable usable(List<Bay> bays) {
        List<Element> ours =
                bays.stream().flatMap(bay -> elementOf(bay).stream()).toList();
        List<Stock.LeftOut> leftOut = new ArrayList<>();
        Map<String, List<Element>> places = new TreeMap<>();
        for (Element element : elements) {
            if (!element.full() || element.cleaning() || element.type() == Element.Type.MAIL_SLOT) {
                continue;
            }
            if (element.barcode().isEmpty()) {
                leftOut.add(new Stock.LeftOut(
                        "", "the cartridge in element " + element.address() + " has no readable barcode; give it one"));
            } else {
                places.computeIfAbsent(element.barcode(), _ -> new ArrayList<>())
                        .add(element);
            }
        }
        Set<String> barcodes = new TreeSet<>();
        places.forEach((barcode, at) -> {
            Element first = at.getFirst();
            String name = "cartridge " + barcode;
            if (at.size() > 1) {
                leftOut.add(new Stock.LeftOut(
                        barcode,
                        name + " is in the elements "
                                + at.stream().map(Element::address).toList() + "; take out all but one"));
            } else if (first.type() == Element.Type.DRIVE && !ours.contains(first)) {
                leftOut.add(new Stock.LeftOut(
                        barcode,
                        name + " is in a drive that this host does not have (element " + first.address()
                                + "); connect the drive, or move the cartridge to a slot"));
            } else {
                barcodes.add(barcode);
            }
        });
        return new Usable(barcodes, List.copyOf(leftOut));
    }
}
