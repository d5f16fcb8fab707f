package dev.concordat.verification.width;

import com.google.errorprone.annotations.FormatMethod;
import java.util.List;
import java.util.Locale;
import java.util.stream.DoubleStream;

/** The cells of one case on one database. The performance page explains them. */
record Row(String label, String time, String ratios, String growth, String memory, String roundTrips) {

    static final String HEADER = """
            | case | CPU time, µs | over the control | per unit | memory | round trips | MySQL: over the control | per unit | round trips |
            |---|--:|--:|--:|--:|--:|--:|--:|--:|""";

    static Row empty(String label) {
        return new Row(label, "", "", "", "", "");
    }

    /** Returns the line of the table that has this row for PostgreSQL. */
    String beside(Row mySql) {
        return "| "
                + String.join(
                        " | ",
                        List.of(
                                label,
                                time,
                                ratios,
                                growth,
                                memory,
                                roundTrips,
                                mySql.ratios,
                                mySql.growth,
                                mySql.roundTrips))
                + " |";
    }

    @FormatMethod
    static String format(String pattern, Object... values) {
        return String.format(Locale.ROOT, pattern, values);
    }

    static double median(DoubleStream values) {
        double[] sorted = values.sorted().toArray();
        return sorted[sorted.length / 2];
    }
}
