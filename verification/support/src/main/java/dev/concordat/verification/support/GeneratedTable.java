package dev.concordat.verification.support;

import java.util.List;

/** Replaces a generated table in a page under {@code docs}, so that tests need not know the rest of the page. */
public final class GeneratedTable {

    private GeneratedTable() {}

    /**
     * Returns the page with the rows of the first table below a heading replaced.
     *
     * @param heading the heading as written in the page, including its number signs
     * @param rows the new rows, one line each, without the table header
     * @throws IllegalArgumentException if there is no such heading or no table below it
     */
    public static String replaceIn(String page, String heading, List<String> rows) {
        int section = page.indexOf(heading + "\n");
        int head = section < 0 ? -1 : page.indexOf("\n|---|", section);
        if (head < 0) {
            throw new IllegalArgumentException("there is no table below " + heading);
        }
        int first = page.indexOf('\n', head + 1) + 1;
        int end = first;
        while (page.startsWith("|", end)) {
            end = page.indexOf('\n', end) + 1;
        }
        return page.substring(0, first) + String.join("\n", rows) + "\n" + page.substring(end);
    }
}
