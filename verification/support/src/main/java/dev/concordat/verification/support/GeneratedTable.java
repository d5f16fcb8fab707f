package dev.concordat.verification.support;

import java.util.List;

/** A table of a page in {@code docs} that is made of code, so that no test has to know the rest of the page. */
public final class GeneratedTable {

    private GeneratedTable() {}

    /**
     * The page with other rows in the first table below a heading.
     *
     * @param heading as it stands in the page, with its number signs
     * @param rows each a line, without those of the table's head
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
