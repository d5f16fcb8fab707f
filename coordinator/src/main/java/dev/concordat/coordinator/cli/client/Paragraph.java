package dev.concordat.coordinator.cli.client;

/** Wraps text into lines that fit a terminal. */
public final class Paragraph {

    private static final int WIDTH = 110;

    private Paragraph() {}

    /**
     * Returns the text as indented lines with a final line break. Control characters are escaped, because the text may
     * be untrusted.
     */
    public static String of(String text, String indent) {
        StringBuilder lines = new StringBuilder();
        int column = 0;
        for (String word : Printable.of(text).split(" ", -1)) {
            boolean fits = column + 1 + word.length() <= WIDTH;
            if (column == 0) {
                lines.append(indent);
                column = indent.length();
            } else if (fits) {
                lines.append(' ');
                column++;
            } else {
                lines.append('\n').append(indent);
                column = indent.length();
            }
            lines.append(word);
            column += word.length();
        }
        return lines.append('\n').toString();
    }
}
