package dev.concordat.participant.statements;

import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.Table;
import org.jspecify.annotations.Nullable;

/** A JPA entity with a lazy association. */
@Entity
@Table(name = "item")
public class Item {

    @Id
    private Long id = 0L;

    private String name = "";

    @ManyToOne(fetch = FetchType.LAZY)
    @JoinColumn(name = "parent")
    private @Nullable Item parent;

    public String getName() {
        return name;
    }

    public void setName(String name) {
        this.name = name;
    }

    public @Nullable Item getParent() {
        return parent;
    }
}
