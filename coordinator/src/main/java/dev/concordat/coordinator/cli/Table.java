package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.client.Printable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Formats a text table whose columns are as wide as their content. */
final class Table {

    private static final String RIGHT_ALIGN_PREFIX = ">";
    private static final String GAP = "  ";
    private static final int MAX_CELL_WIDTH = 90;

    private final List<List<String>> rows = new ArrayList<>();
    private final List<Boolean> rightAligned;
    private final boolean cutsCells;

    /**
     * Creates a table that cuts long cells.
     *
     * @param headings the column headings; those of numeric columns begin with {@code >}
     */
    Table(String... headings) {
        this(true, headings);
    }

    /** Creates a table that shows every cell in full. */
    static Table uncut(String... headings) {
        return new Table(false, headings);
    }

    private Table(boolean cutsCells, String... headings) {
        this.cutsCells = cutsCells;
        rightAligned = Arrays.stream(headings)
                .map(heading -> heading.startsWith(RIGHT_ALIGN_PREFIX))
                .toList();
        rows.add(Arrays.stream(headings)
                .map(heading -> heading.startsWith(RIGHT_ALIGN_PREFIX) ? heading.substring(1) : heading)
                .toList());
    }

    void addRow(Object... cells) {
        rows.add(Arrays.stream(cells)
                .map(cell -> Printable.of(String.valueOf(cell)))
                .map(cell -> cutsCells ? cut(cell) : cell)
                .toList());
    }

    static String cut(String cell) {
        return cell.length() <= MAX_CELL_WIDTH ? cell : cell.substring(0, MAX_CELL_WIDTH - 1) + "…";
    }

    @Override
    public String toString() {
        String format = IntStream.range(0, rightAligned.size())
                .mapToObj(this::columnFormat)
                .collect(Collectors.joining(GAP));
        return rows.stream()
                .map(row -> format.formatted(row.toArray()).stripTrailing())
                .collect(Collectors.joining("\n", "", "\n"));
    }

    private String columnFormat(int column) {
        int width =
                rows.stream().mapToInt(row -> row.get(column).length()).max().orElseThrow();
        return (rightAligned.get(column) ? "%" : "%-") + width + "s";
    }
}
