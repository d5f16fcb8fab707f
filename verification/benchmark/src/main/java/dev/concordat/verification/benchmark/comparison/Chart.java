package dev.concordat.verification.benchmark.comparison;

import java.awt.BasicStroke;
import java.awt.Color;
import java.awt.Font;
import java.awt.Paint;
import java.io.IOException;
import java.nio.file.Path;
import java.text.DecimalFormat;
import java.util.List;
import java.util.Map;
import org.jfree.chart.ChartUtils;
import org.jfree.chart.JFreeChart;
import org.jfree.chart.axis.CategoryAxis;
import org.jfree.chart.axis.NumberAxis;
import org.jfree.chart.labels.ItemLabelAnchor;
import org.jfree.chart.labels.ItemLabelPosition;
import org.jfree.chart.labels.StandardCategoryItemLabelGenerator;
import org.jfree.chart.plot.CategoryPlot;
import org.jfree.chart.plot.PlotOrientation;
import org.jfree.chart.plot.ValueMarker;
import org.jfree.chart.renderer.category.BarRenderer;
import org.jfree.chart.renderer.category.StandardBarPainter;
import org.jfree.chart.ui.Layer;
import org.jfree.chart.ui.TextAnchor;
import org.jfree.data.category.DefaultCategoryDataset;

/** Draws the rate of one variant relative to that of another, with a bar for each case that both have run. */
record Chart(Variant subject, Variant reference) {

    private static final Color FASTER = new Color(0x1f77b4);
    private static final Color SLOWER = new Color(0xe08214);
    private static final Font FONT = new Font(Font.SANS_SERIF, Font.PLAIN, 16);

    void write(Map<Case, List<Measurement>> cases, Path png) throws IOException {
        DefaultCategoryDataset ratios = new DefaultCategoryDataset();
        cases.forEach((measured, all) -> {
            if (all.size() > 1 && all.get(0).variant() == subject && all.get(1).variant() == reference) {
                double ratio = all.get(0).rate() / all.get(1).rate();
                ratios.addValue(ratio, subject.title, measured.fullTitle());
            }
        });
        JFreeChart chart = new JFreeChart(
                "Rate of " + subject.title + ", relative to " + reference.title,
                FONT.deriveFont(Font.BOLD, 20),
                plot(ratios),
                false);
        chart.setBackgroundPaint(Color.WHITE);
        ChartUtils.saveChartAsPNG(png.toFile(), chart, 1000, 100 + 36 * ratios.getColumnCount());
    }

    private static CategoryPlot plot(DefaultCategoryDataset ratios) {
        CategoryAxis titles = new CategoryAxis();
        titles.setTickLabelFont(FONT);
        titles.setMaximumCategoryLabelWidthRatio(0.5f);
        NumberAxis scale = new NumberAxis();
        scale.setTickLabelFont(FONT);
        scale.setUpperMargin(0.12);
        CategoryPlot plot = new CategoryPlot(ratios, titles, scale, bars(ratios));
        plot.setOrientation(PlotOrientation.HORIZONTAL);
        plot.setRangeGridlinesVisible(false);
        plot.addRangeMarker(new ValueMarker(1, Color.GRAY, new BasicStroke(1)), Layer.BACKGROUND);
        return plot;
    }

    private static BarRenderer bars(DefaultCategoryDataset ratios) {
        BarRenderer bars = new BarRenderer() {
            @Override
            public Paint getItemPaint(int row, int column) {
                return ratios.getValue(row, column).doubleValue() < 1 ? SLOWER : FASTER;
            }
        };
        bars.setBarPainter(new StandardBarPainter());
        bars.setShadowVisible(false);
        bars.setDefaultItemLabelGenerator(new StandardCategoryItemLabelGenerator("{2}", new DecimalFormat("0.00")));
        bars.setDefaultPositiveItemLabelPosition(
                new ItemLabelPosition(ItemLabelAnchor.OUTSIDE3, TextAnchor.CENTER_LEFT));
        bars.setDefaultItemLabelFont(FONT);
        bars.setDefaultItemLabelsVisible(true);
        return bars;
    }
}
