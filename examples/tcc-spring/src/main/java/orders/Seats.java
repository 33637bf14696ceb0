package orders;

record Seats(String flight, int count) {}
