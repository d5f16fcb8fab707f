package dev.concordat.model;

import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The configuration of one model checker run.
 *
 * @param name name of the run's directory
 * @param losses how many databases may lose a prepared transaction
 * @param broken the rule that is broken, or {@link #NONE}
 */
record Configuration(
        String name,
        int branches,
        int terms,
        int losses,
        Set<Feature> features,
        String broken,
        Collection<Property> properties) {

    static final String NONE = "none";

    static Set<Feature> features(Feature... features) {
        Set<Feature> chosen = EnumSet.noneOf(Feature.class);
        chosen.addAll(List.of(features));
        return chosen;
    }

    /** Liveness is checked under fairness, where symmetry and view reduction would be unsound. */
    private boolean isFair() {
        return properties.stream().anyMatch(property -> property.kind() == Property.Kind.LIVENESS);
    }

    /** Whether the run ends within a few tens of thousands of steps, before the C2 JIT compiler would pay off. */
    boolean isShort() {
        return !broken.equals(NONE) || isFair() || branches == 1;
    }

    /** Returns the content of TLC's configuration file. */
    String text() {
        List<String> names =
                IntStream.rangeClosed(1, branches).mapToObj(i -> "b" + i).toList();
        List<String> lines = new ArrayList<>();
        lines.add("SPECIFICATION " + (isFair() ? "FairSpec" : "Spec"));
        lines.add("CHECK_DEADLOCK FALSE");
        lines.add("CONSTANTS");
        names.forEach(name -> lines.add("  " + name + " = " + name));
        lines.add("  Branch = {" + String.join(", ", names) + "}");
        lines.add("  MaxTerm = " + terms);
        lines.add("  Losses = " + losses);
        for (Feature feature : Feature.values()) {
            lines.add("  " + feature + " = " + (features.contains(feature) ? "TRUE" : "FALSE"));
        }
        lines.add("  Broken = \"" + broken + "\"");
        if (!isFair()) {
            lines.add("SYMMETRY Symmetry");
            lines.add("VIEW View");
        }
        for (Property property : properties) {
            lines.add((property.kind() == Property.Kind.STATE ? "INVARIANT " : "PROPERTY ") + property);
        }
        return String.join("\n", lines) + "\n";
    }
}
