package dev.concordat.participant.testapp;

import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Recognizes the outcome markers that calls with listeners add to their branch list. */
public final class Markers {

    public static final Pattern MARKER = Pattern.compile("\"[\\d.]+\\.00\\w+\";participant=\"\\w+\";vote=prepared");

    private static final Pattern SEPARATOR = Pattern.compile(", ");

    private Markers() {}

    /** Returns a branch list without its markers. */
    public static String removeFrom(String branches) {
        return SEPARATOR
                .splitAsStream(branches)
                .filter(MARKER.asMatchPredicate().negate())
                .collect(Collectors.joining(", "));
    }
}
