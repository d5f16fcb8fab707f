package dev.concordat.participant;

import java.util.List;

/**
 * The options that an original had, and that options constructed from its parts lack.
 *
 * @param byCopy whether the new options are a copy, and not perhaps those of another operation
 */
record DroppedOptions(List<String> names, boolean byCopy) {

    static final DroppedOptions NONE = new DroppedOptions(List.of(), false);
    static final List<String> LOCKS = List.of("locks");

    DroppedOptions without(List<String> setAgain) {
        return names.isEmpty()
                ? this
                : new DroppedOptions(
                        names.stream().filter(name -> !setAgain.contains(name)).toList(), byCopy);
    }
}
