package dev.concordat.model;

/** A behaviour that a run of the model can enable. Each value is named after a Boolean constant of the module. */
enum Feature {
    Begins,
    Ages,
    Rounds,
    Holds,
    Operators,
    Pushes,
    Inquires,
    Lossy
}
