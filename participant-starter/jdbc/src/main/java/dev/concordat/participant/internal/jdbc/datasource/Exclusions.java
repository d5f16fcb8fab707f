package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.protocol.internal.settings.SettingValues;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * The beans that are excluded from global transactions by name. They are read directly from the environment, because
 * DataSources are created before properties are bound.
 *
 * @param onlyDataSource the only participating DataSource, if one is configured; all others are then excluded
 * @param excluded names of DataSource beans, and of beans that hold a DataSource that is not a bean
 */
public record Exclusions(@Nullable String onlyDataSource, Set<String> excluded) {

    public static Exclusions of(Environment environment) {
        Binder binder = Binder.get(environment, new SettingValues(BindHandler.DEFAULT, environment));
        return new Exclusions(
                binder.bind("concordat.participant.data-source", String.class).orElse(null),
                binder.bind("concordat.participant.excluded-data-sources", Bindable.setOf(String.class))
                        .orElse(Set.of()));
    }

    boolean excludes(String bean) {
        return excluded.contains(bean) || (onlyDataSource != null && !onlyDataSource.equals(bean));
    }
}
