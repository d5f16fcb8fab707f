package dev.concordat.participant;

import java.util.List;
import java.util.stream.Stream;

/**
 * The options that an original had, and that options constructed from its parts lack.
 *
 * @param byCopy whether the new options are a copy, and not perhaps those of another operation
 */
record DroppedOptions(List<String> names, boolean byCopy) {

    static final DroppedOptions NONE = new DroppedOptions(List.of(), false);
    static final List<String> LOCKS = List.of("locks");
    static final List<String> PREPARE = List.of("prepare");

    DroppedOptions without(List<String> setAgain) {
        List<String> left =
                names.stream().filter(name -> !setAgain.contains(name)).toList();
        return left.isEmpty() ? NONE : new DroppedOptions(left, byCopy);
    }

    DroppedOptions plus(DroppedOptions other) {
        List<String> all =
                Stream.concat(names.stream(), other.names.stream()).distinct().toList();
        return other.names.isEmpty() ? this : new DroppedOptions(all, byCopy || other.byCopy);
    }
}
