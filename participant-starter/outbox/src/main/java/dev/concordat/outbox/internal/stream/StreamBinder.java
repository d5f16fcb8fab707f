package dev.concordat.outbox.internal.stream;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.cloud.stream.binder.ExtendedProducerProperties;
import org.springframework.cloud.stream.binder.ExtendedPropertiesBinder;
import org.springframework.cloud.stream.config.BindingProperties;
import org.springframework.cloud.stream.config.BindingServiceProperties;

/** A binder with the configuration of its bindings. Its class is used by reflection, because every binder is optional. */
record StreamBinder(Object binder, BindingServiceProperties properties) {

    /** Returns the names of the bindings that may send to a destination, the last of which is the dynamic binding. */
    List<String> bindings(String destination) {
        return Stream.concat(
                        List.copyOf(properties.getBindings().keySet()).stream()
                                .filter(binding -> destination(binding).equals(destination)),
                        Stream.of(destination))
                .distinct()
                .toList();
    }

    String destination(String binding) {
        BindingProperties configured = properties.getBindings().get(binding);
        return configured == null ? binding : Objects.requireNonNullElse(configured.getDestination(), binding);
    }

    /** Returns the properties with which the binder creates the binding's producer. */
    Object producerProperties(String binding) {
        ExtendedProducerProperties<Object> extended = new ExtendedProducerProperties<>(
                ((ExtendedPropertiesBinder<?, ?, ?>) binder).getExtendedProducerProperties(binding));
        extended.populateBindingName(binding);
        return extended;
    }
}
