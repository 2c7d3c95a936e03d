cmake_minimum_required(VERSION 3.25)
project(my_sim LANGUAGES CXX)

find_package(glasslog 2.0 REQUIRED)

add_executable(my-sim main.cpp)
target_link_libraries(my-sim PRIVATE glasslog::simulator)
