/** Tests of resources that are written against the SPI. */
@NullMarked
package dev.concordat.verification.resources;

import org.jspecify.annotations.NullMarked;
