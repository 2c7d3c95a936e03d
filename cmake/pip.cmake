# What `pip install` needs before the first compiler runs. package.cmake has the content of its wheel.
execute_process(COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run packages RESULT_VARIABLE status ERROR_VARIABLE missing)
if(NOT status EQUAL 0)
    message(FATAL_ERROR "${missing}")
endif()

# A compiler takes up to 2.5 GB of memory, and Ninja would start one for each core, and two more.
cmake_host_system_information(RESULT megabytes QUERY TOTAL_PHYSICAL_MEMORY)
math(EXPR compilers "(${megabytes} + 1250) / 2500")
if(compilers LESS 1)
    set(compilers 1)
endif()
set(CMAKE_JOB_POOLS compilers=${compilers})
set(CMAKE_JOB_POOL_COMPILE compilers)
