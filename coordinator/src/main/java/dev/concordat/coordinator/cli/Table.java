package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.client.Printable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Formats a text table whose columns are as wide as their content. */
final class Table {

    private static final String RIGHT = ">";
    private static final String GAP = "  ";
    private static final int LONGEST = 90;

    private final List<List<String>> rows = new ArrayList<>();
    private final List<Boolean> right;

    /**
     * Creates a table.
     *
     * @param headings the column headings; those of numeric columns begin with {@code >}
     */
    Table(String... headings) {
        right = Arrays.stream(headings)
                .map(heading -> heading.startsWith(RIGHT))
                .toList();
        rows.add(Arrays.stream(headings)
                .map(heading -> heading.startsWith(RIGHT) ? heading.substring(1) : heading)
                .toList());
    }

    void row(Object... cells) {
        rows.add(Arrays.stream(cells)
                .map(cell -> cut(Printable.of(String.valueOf(cell))))
                .toList());
    }

    private static String cut(String cell) {
        return cell.length() <= LONGEST ? cell : cell.substring(0, LONGEST - 1) + "…";
    }

    @Override
    public String toString() {
        List<Integer> widths = IntStream.range(0, right.size())
                .map(column -> rows.stream()
                        .mapToInt(row -> row.get(column).length())
                        .max()
                        .orElse(0))
                .boxed()
                .toList();
        return rows.stream()
                .map(row -> IntStream.range(0, right.size())
                        .mapToObj(column -> padded(row.get(column), widths.get(column), right.get(column)))
                        .collect(Collectors.joining(GAP))
                        .stripTrailing())
                .collect(Collectors.joining("\n", "", "\n"));
    }

    private static String padded(String text, int width, boolean right) {
        String space = " ".repeat(width - text.length());
        return right ? space + text : text + space;
    }
}
