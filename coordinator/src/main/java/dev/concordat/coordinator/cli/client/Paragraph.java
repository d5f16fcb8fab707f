package dev.concordat.coordinator.cli.client;

/** Sentences in lines that a terminal shows whole. */
public final class Paragraph {

    private static final int WIDTH = 110;

    private Paragraph() {}

    /** With each line moved in, and its end. What others wrote is made harmless. */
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
