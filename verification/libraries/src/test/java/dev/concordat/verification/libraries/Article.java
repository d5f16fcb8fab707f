package dev.concordat.verification.libraries;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import org.hibernate.envers.Audited;

/** An entity for Envers and JaVers. */
@Entity
@Audited
class Article {

    @Id
    String id = "";

    int price;

    Article() {}

    Article(String id, int price) {
        this.id = id;
        this.price = price;
    }
}
