package io.cyxcloud.perf.measure;

import java.util.Formatter;
import java.util.List;
import java.util.Locale;

/** A plot in progress. Its texts are not escaped. */
public final class Svg {
    public static final String MET = "#0969da";
    public static final String MISSED = "#cf222e";
    public static final String NEUTRAL = "#666";
    public static final String GRID = "#ddd";

    private final Formatter svg = new Formatter(Locale.ROOT);

    public Svg(int width, int height, String title, String legend) {
        svg.format(
                "<svg xmlns='http://www.w3.org/2000/svg' width='%1$d' height='%2$d' viewBox='0 0 %1$d %2$d'"
                        + " font-family='sans-serif' font-size='13'>%n",
                width, height);
        svg.format("<rect width='100%%' height='100%%' fill='white'/>%n");
        svg.format("<text x='12' y='24' font-size='16' font-weight='bold'>%s</text>%n", title);
        text(12, 44, "start", legend);
    }

    public void line(double x1, int y1, double x2, int y2, String color, int width) {
        svg.format(
                "<line x1='%.1f' y1='%d' x2='%.1f' y2='%d' stroke='%s' stroke-width='%d'/>%n",
                x1, y1, x2, y2, color, width);
    }

    /** Connects the points in order. Each is an x and a y. */
    public void polyline(List<double[]> points, String color) {
        svg.format("<polyline fill='none' stroke='%s' stroke-width='2' points='", color);
        points.forEach(point -> svg.format("%.1f,%.0f ", point[0], point[1]));
        svg.format("'/>%n");
    }

    public void dot(double x, int y, String color) {
        svg.format("<circle cx='%.1f' cy='%d' r='5' fill='%s'/>%n", x, y, color);
    }

    public void text(double x, int y, String anchor, String label) {
        svg.format("<text x='%.1f' y='%d' text-anchor='%s'>%s</text>%n", x, y, anchor, label);
    }

    public String finish() {
        return svg.format("</svg>%n").toString();
    }
}
