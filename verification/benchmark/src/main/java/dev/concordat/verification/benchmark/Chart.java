package dev.concordat.verification.benchmark;

import java.awt.Color;
import java.awt.Font;
import java.awt.geom.Rectangle2D;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jfree.chart.ChartFactory;
import org.jfree.chart.JFreeChart;
import org.jfree.chart.StandardChartTheme;
import org.jfree.chart.plot.CategoryPlot;
import org.jfree.chart.plot.PlotOrientation;
import org.jfree.chart.renderer.category.BarRenderer;
import org.jfree.chart.renderer.category.StandardBarPainter;
import org.jfree.data.category.DefaultCategoryDataset;
import org.jfree.svg.SVGGraphics2D;

/** Draws a bar chart of each subject's throughput, relative to the first subject of its table. */
final class Chart {

    private static final int WIDTH = 760;
    private static final int BAR = 22;
    private static final int MARGIN = 90;
    private static final List<Color> COLORS =
            List.of(new Color(0x9E, 0xC5, 0xE8), new Color(0x3B, 0x82, 0xC4), new Color(0x1B, 0x3A, 0x5C));

    private Chart() {}

    /**
     * Writes the chart as SVG.
     *
     * @param tables the tables of one comparison, one per number of callers
     */
    static void write(Path file, List<Table> tables) throws IOException {
        DefaultCategoryDataset bars = new DefaultCategoryDataset();
        for (Table table : tables) {
            String callers = table.callers() == 1 ? "1 caller" : table.callers() + " callers";
            table.slices().keySet().forEach(subject -> bars.addValue(table.share(subject), callers, subject));
        }
        StandardChartTheme theme = new StandardChartTheme("plain");
        Font font = new Font("SansSerif", Font.PLAIN, 12);
        theme.setExtraLargeFont(font.deriveFont(Font.BOLD, 14));
        theme.setLargeFont(font);
        theme.setRegularFont(font);
        theme.setBarPainter(new StandardBarPainter());
        JFreeChart chart = ChartFactory.createBarChart(
                tables.getFirst().title() + ": transfers a second, beside the first",
                null,
                null,
                bars,
                PlotOrientation.HORIZONTAL,
                true,
                false,
                false);
        theme.apply(chart);
        chart.setBackgroundPaint(Color.WHITE);
        CategoryPlot plot = chart.getCategoryPlot();
        plot.setBackgroundPaint(Color.WHITE);
        plot.setRangeGridlinePaint(Color.LIGHT_GRAY);
        BarRenderer renderer = (BarRenderer) plot.getRenderer();
        renderer.setShadowVisible(false);
        for (int i = 0; i < tables.size(); i++) {
            renderer.setSeriesPaint(i, COLORS.get(i % COLORS.size()));
        }
        int height = MARGIN + BAR * bars.getRowCount() * bars.getColumnCount();
        SVGGraphics2D canvas = new SVGGraphics2D(WIDTH, height);
        chart.draw(canvas, new Rectangle2D.Double(0, 0, WIDTH, height));
        Files.writeString(file, canvas.getSVGDocument());
    }
}
