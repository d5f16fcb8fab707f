/** A test service with many DataSources and databases. */
@NullMarked
package dev.concordat.participant.shop;

import org.jspecify.annotations.NullMarked;
