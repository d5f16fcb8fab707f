package dev.concordat.protocol.internal.settings;

import dev.concordat.protocol.internal.UserInput;
import java.util.Collection;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.Environment;

/** Cleans {@code concordat.*} values while they are bound: surrounding blanks, empty list elements and {@code ~}. */
public final class SettingValues extends AbstractBindHandler {

    private static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("concordat");

    private final Environment environment;

    public SettingValues(BindHandler parent, Environment environment) {
        super(parent);
        this.environment = environment;
    }

    @Override
    public @Nullable Object onSuccess(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
        return super.onSuccess(name, target, context, PREFIX.isAncestorOf(name) ? clean(name, result) : result);
    }

    /** Spring's converters reject a value with surrounding blanks. The binder converts what this method returns. */
    @Override
    public @Nullable Object onFailure(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error) throws Exception {
        ConfigurationProperty property = context.getConfigurationProperty();
        if (PREFIX.isAncestorOf(name) && property != null && property.getName().equals(name)) {
            String text = String.valueOf(
                    new PropertySourcesPlaceholdersResolver(environment).resolvePlaceholders(property.getValue()));
            String trimmed = UserInput.trim(text);
            if (!trimmed.equals(text) && !trimmed.isEmpty()) {
                return trimmed;
            }
        }
        return super.onFailure(name, target, context, error);
    }

    private static Object clean(ConfigurationPropertyName name, Object value) {
        if (value instanceof String text) {
            return Setting.clean(name.toString(), text);
        }
        if (value instanceof Collection<?> elements) {
            return elements.stream()
                    .filter(element -> element != null && !"".equals(element))
                    .toList();
        }
        return value;
    }
}
